module capacity

go 1.24
