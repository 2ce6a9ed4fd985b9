<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.dunlin</groupId>
    <artifactId>dunlin-parent</artifactId>
    <version>2.0.0</version>
  </parent>
  <artifactId>dunlin-deploy</artifactId>
  <name>Dunlin deploy</name>
  <description>Packages, image, Helm chart and Terraform module, and the tests that hold them to their word.</description>

  <properties>
    <!-- Tests that need a Docker daemon run when an image is named: see LocalTopologyTest. -->
    <deploy.test.excludedGroups>docker,repetition</deploy.test.excludedGroups>
    <!-- The Kubernetes classes are made for Jackson 3. -->
    <jackson3.version>3.2.3</jackson3.version>
    <!-- Only tests use these: a real Helm as a native library, and a parser of Terraform's language. -->
    <helm-java.version>0.0.21</helm-java.version>
    <hcl4j.version>0.9.8</hcl4j.version>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-base</artifactId>
    </dependency>

    <!-- For the RESP client. -->
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-formats</artifactId>
    </dependency>

    <!-- What the image carries. -->
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-node</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-controlplane</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-cli</artifactId>
      <scope>runtime</scope>
    </dependency>

    <!-- The Kubernetes client needs these two, and so do tests here: with scope test they would leave the image. The same goes for the
         classes of Kubernetes's objects, which come with the control plane. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson3.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-yaml</artifactId>
      <version>${jackson3.version}</version>
      <scope>runtime</scope>
    </dependency>

    <dependency>
      <groupId>com.bertramlabs.plugins</groupId>
      <artifactId>hcl4j</artifactId>
      <version>${hcl4j.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.marcnuri.helm-java</groupId>
      <artifactId>helm-java</artifactId>
      <version>${helm-java.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludedGroups>${deploy.test.excludedGroups}</excludedGroups>
          <environmentVariables>
            <!-- Helm must never ask the cluster that a developer happens to use: see HelmTemplate. -->
            <KUBECONFIG>${project.build.directory}/kubeconfig</KUBECONFIG>
          </environmentVariables>
        </configuration>
        <executions>
          <!-- Needs what `package` makes. -->
          <execution>
            <id>image</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/*IT.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- All jars of the image in one folder; docker/build-image takes them from here. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}/image/lib</outputDirectory>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/image/lib</outputDirectory>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>long</id>
      <activation>
        <property>
          <name>test.long</name>
        </property>
      </activation>
      <properties>
        <deploy.test.excludedGroups>docker</deploy.test.excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>docker</id>
      <activation>
        <property>
          <name>deploy.docker.image</name>
        </property>
      </activation>
      <properties>
        <deploy.test.excludedGroups/>
      </properties>
    </profile>
    <!-- Lists the image's jars in target/bom.json, for packages/ImageSbom.java. -->
    <profile>
      <id>sbom</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <outputFormat>json</outputFormat>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeBomSerialNumber>false</includeBomSerialNumber>
                  <skipNotDeployed>false</skipNotDeployed>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
