# The contract of the official redis image. `programs` has brought the folder opt/.
ARG BASE
FROM $BASE
COPY opt /usr/local
COPY docker-entrypoint.sh /usr/local/bin/
RUN groupadd -r -g 999 redis && useradd -r -u 999 -g redis redis && install -d -o redis -g redis /data && redis-server --version
WORKDIR /data
EXPOSE 6379
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
