#!/usr/bin/env bash
# Links the Java runtime of the image: link-java.sh JDK OUTPUT
set -euo pipefail
jdk=$1
output=$2

modules=(
  java.se                                        # the standard APIs, including JMX, SASL, GSS-API, SQL and XML
  jdk.unsupported jdk.net jdk.zipfs              # Netty, direct I/O and socket options
  jdk.crypto.cryptoki                            # PKCS #11 keystores
  jdk.security.auth jdk.security.jgss            # Kerberos
  jdk.naming.dns                                 # Kerberos servers and name servers from DNS
  jdk.management jdk.management.agent            # process metrics and JMX_PORT
  jdk.httpserver                                 # Java agents such as the Prometheus JMX exporter
  jdk.charsets                                   # text in other encodings
  jdk.jcmd jdk.jfr jdk.management.jfr jdk.jdwp.agent # thread dumps, recordings and KAFKA_DEBUG
)
"$jdk/bin/jlink" --add-modules "$(IFS=,; echo "${modules[*]}")" --compress=zip-6 --no-man-pages --no-header-files --output "$output"

# Linux distributions keep the trusted certificates outside the JDK's modules.
cp -L --remove-destination "$jdk/lib/security/cacerts" "$output/lib/security/cacerts"
# The class data sharing archive shortens the start of every command.
"$output/bin/java" -Xshare:dump >/dev/null
chmod -R a+rX "$output"
