<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.freshet.ecosystem</groupId>
    <artifactId>ecosystem</artifactId>
    <version>0</version>
  </parent>
  <artifactId>flink</artifactId>
  <name>Apache Flink</name>
  <dependencies>
    <dependency><groupId>io.freshet.ecosystem</groupId><artifactId>cluster</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.flink</groupId><artifactId>flink-connector-kafka</artifactId><version>5.0.0-2.2</version><scope>test</scope>
    </dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-connector-base</artifactId><version>2.2.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-streaming-java</artifactId><version>2.2.0</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.flink</groupId><artifactId>flink-clients</artifactId><version>2.2.0</version><scope>test</scope></dependency>
    <dependency>
      <groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>2.26.1</version><scope>test</scope>
    </dependency>
  </dependencies>
</project>
