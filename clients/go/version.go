package kvorum

// version is that of pom.xml. The script .ci/version changes both.
const version = "0.8.0"
