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
  <artifactId>mirrormaker</artifactId>
  <name>MirrorMaker 2</name>
  <dependencies>
    <dependency><groupId>io.freshet.ecosystem</groupId><artifactId>cluster</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-mirror</artifactId><version>4.3.2</version><scope>test</scope></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>2.26.1</version><scope>test</scope></dependency>
  </dependencies>
</project>
