module capacity

go 1.27.0
