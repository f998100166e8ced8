<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>rfs</groupId>
  <artifactId>router</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-hdfs-rbf</artifactId><version>3.4.3</version></dependency>
    <!-- Our Maven mirror does not serve version 3.4.3 of this one. -->
    <dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-federation-balance</artifactId><version>3.4.2</version></dependency>
  </dependencies>
</project>
