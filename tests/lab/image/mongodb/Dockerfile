# mongod, mongosh, mongodump, mongorestore, the entry point and the user mongodb, as in the official mongo image. `programs` has brought the folder opt/.
ARG BASE
FROM $BASE
RUN groupadd -r -g 999 mongodb && useradd -r -u 999 -g mongodb -d /data/db mongodb && install -d -o mongodb -g mongodb /data/db /data/configdb \
 && apt-get update && apt-get install -y --no-install-recommends gosu jq numactl openssl procps && rm -rf /var/lib/apt/lists/*
COPY opt /opt
COPY mongosh docker-entrypoint.sh /usr/local/bin/
COPY mongosh.js /opt/
RUN set -e; for program in mongod mongodump mongorestore; do ln -s /opt/$program/bin/$program /usr/local/bin/; $program --version; done; mongosh --version
ENV HOME=/data/db GLIBC_TUNABLES=glibc.pthread.rseq=0
EXPOSE 27017
VOLUME /data/db /data/configdb
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["mongod"]
