# The loads in ../java, which use the Java client: sourced after cluster.sh, never run.

java_load=("${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseSerialGC -cp "$here/../java/target/bench.jar:$here/../java/target/lib/*")

build_java_loads() {
  need mvn maven
  mvn -B -q -f "$here/../../pom.xml" -pl bench/java -am -Dmaven.test.skip package >&2 || fail 'the Java loads could not be built'
}
