# One image for every role: docker run rfs namenode, docker run rfs datanode, docker run rfs up. compose.yaml runs a cluster.
# The context is a clone, or the archive that `npm run release` makes.
# docs/contributing/releasing.md says how to update the digest.
ARG BASE=node:26-slim@sha256:43c3341b3aab024423215fa7ef89bd3e657f8d303c543298d3cd864aa9a4b405

FROM $BASE AS package
WORKDIR /source
COPY . .
# The context of a release has the packed program already.
RUN [ -d dist ] || { npm ci --ignore-scripts --no-audit --no-fund && npm run package; }
RUN mkdir /rfs && tar -xzf dist/rfs-hdfs-*.tgz -C /rfs --strip-components 1

FROM $BASE AS build
# To compile lmdb with optimization and the native addon, if the package has no prebuilt ones.
RUN apt-get update && apt-get install -y --no-install-recommends g++ make python3
WORKDIR /rfs
# The dependencies come first, so that a change of the program does not compile lmdb again.
COPY docker/optimize-lmdb.sh /
COPY --from=package /rfs/package.json .
RUN npm install --ignore-scripts --no-audit --no-fund && npm exec -c 'sh /optimize-lmdb.sh'
COPY --from=package /rfs .
RUN npm run --if-present postinstall && node -e 'require(`./common/base/native/rfs-linux-${process.arch}.node`)'

FROM $BASE
# For Kerberos.
RUN apt-get update && apt-get install -y --no-install-recommends libgssapi-krb5-2 && rm -r /var/lib/apt/lists
# A server records each accepted ticket. The library's default, /var/tmp, is not writable on a read-only root file system.
ENV KRB5RCACHEDIR=/tmp
COPY --from=build /rfs /rfs
# The first start keeps the compiled code, so the others are quicker.
RUN ln -s /rfs/tools/rfs/bin/rfs.js /usr/local/bin/rfs && rfs up -- rfs fs -ls / \
  && mkdir -p /data /secret && chown node /data /secret
# The default directories of the daemons are on the volume.
RUN ln -s /data /tmp/hadoop-node
USER node
VOLUME /data
ENTRYPOINT ["rfs"]
CMD ["up", "--dir", "/data"]
