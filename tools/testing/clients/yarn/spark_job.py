"""Counts the words of the file "words". YARN must have unpacked the archive "side" from the cluster."""
from pyspark.sql import SparkSession

spark = SparkSession.builder.getOrCreate()
assert open("side/side.txt").read() == "side\n"
words = spark.read.text("words").selectExpr("explode(split(value, ' ')) word")
words.groupBy("word").count().coalesce(1).write.csv("counted")
