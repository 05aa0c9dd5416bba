#!/bin/sh
# Builds the images for `npm run test:kubernetes`. Run it in the root of the clone, after `npm run pack`.
set -eu
version=$(node -p 'require("./package.json").version')
stage=$(mktemp -d)
trap 'rm -r "$stage"' EXIT
cp -r deploy/spring-boot deploy/tomcat "$stage"

# Maven never fetches a version twice, and would keep the jars of an earlier `npm run pack`.
target=$PWD/test/systems/kubernetes/boot/target
rm -rf "$target/repository/example" "$target/app.jar"
mvn -B -q -f test/systems/kubernetes/boot package "-Dmesh.version=$version" "-Dmaven.repo.local=$target/repository"
cp "$target/app.jar" "$stage/spring-boot"
jar cf "$stage/tomcat/ROOT.war" -C test/systems/kubernetes index.jsp

docker build -f deploy/Dockerfile -t "registry.example.org/session-mesh:$version" .
docker build -f deploy/app/Dockerfile -t registry.example.org/app:1 .
docker build -t registry.example.org/boot-app:1 "$stage/spring-boot"
docker build -t registry.example.org/shop:1 "$stage/tomcat"
