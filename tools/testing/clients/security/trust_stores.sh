#!/usr/bin/env bash
# Trust stores of each type and content mean the same to rfs and to Hadoop's SSLFactory.
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
need java keytool openssl
cd "$work"

# certify NAME KEY ISSUER SUBJECT EXTENSION...: an empty ISSUER makes a root
certify() {
  local each options=()
  [ -e "$2.key" ] || openssl genpkey -quiet -algorithm RSA -out "$2.key"
  for each in "${@:5}"; do options+=(-addext "$each"); done
  openssl req -x509 -config /dev/null -days 2 -key "$2.key" -subj "/CN=$4" ${3:+-CA "$3.crt" -CAkey "$3.key"} "${options[@]}" -out "$1.crt"
}
authority=basicConstraints=critical,CA:TRUE
certify root root '' root $authority
certify stranger stranger '' stranger $authority
certify issuer issuer root issuer $authority
certify server server issuer server subjectAltName=DNS:localhost
certify sibling server issuer sibling subjectAltName=DNS:localhost
certify only-common-name server issuer localhost basicConstraints=CA:FALSE
certify other-host server issuer other subjectAltName=DNS:other.test
certify only-for-clients server issuer client subjectAltName=DNS:localhost extendedKeyUsage=clientAuth
certify self-signed server '' self subjectAltName=DNS:localhost
for name in server sibling only-common-name other-host only-for-clients; do cat $name.crt issuer.crt > $name.chain; done
cp server.crt without-issuer.chain
cat server.crt issuer.crt root.crt > with-root.chain
cp self-signed.crt self-signed.chain

tool() { keytool -J-XX:TieredStopAtLevel=1 -noprompt "$@" 2>> keytool.log; }
describe_store() { hadoop_xml ssl.client.truststore.{"location=$work/$1.$2","type=$2",password=secret} > "$1-$2.xml"; }
# store CERTIFICATE TYPE
store() { tool -importcert -file "$1.crt" -keystore "$1.$2" -storetype "$2" -storepass secret; describe_store "$1" "$2"; }
for type in jks pkcs12 jceks; do store root $type; done
for name in issuer server self-signed stranger; do store $name jks; done
# A server's keystore, used as a trust store. It has no CAs, which only rfs would trust.
openssl pkcs12 -export -in server.crt -inkey server.key -out key.pkcs12 -passout pass:secret
tool -importkeystore -srckeystore key.pkcs12 -srcstorepass secret -destkeystore key.jks -deststoretype jks -deststorepass secret
for type in jks pkcs12; do describe_store key $type; done

CONF=$work
result=$(node "$project/tools/testing/dist/trust/main.js" "$work" java "${SMALL_JVM[@]}" -cp "$(jars)" "$here/TrustReference.java")
ok "$result"
