# The contract of the official hashicorp/consul image, which is Alpine: BusyBox, and no bash or GNU tools. The C library is Debian's.
ARG BASE
FROM $BASE AS packages
RUN apt-get update && apt-get install -y --no-install-recommends busybox ca-certificates curl dumb-init gosu jq
COPY opt/consul /usr/bin/
# Debian has no su-exec; gosu does the same. Its BusyBox lacks the flock of Alpine's.
RUN set -eu; cd /usr/bin; \
    mkdir -p /image/bin /image/usr/bin /image/sbin /image/etc/ssl/certs /image/run /image/root /image/var/tmp /image/tmp; \
    chmod 1777 /image/tmp /image/var/tmp; \
    cp busybox consul /image/bin/; cp curl dumb-init flock jq /image/usr/bin/; cp /usr/sbin/gosu /image/sbin/su-exec; \
    ldd /image/bin/* /image/usr/bin/* /image/sbin/* | grep -o '/lib[^ ]*\.so[^ ]*' | sort -u | xargs cp -L --parents -t /image; \
    for applet in $(busybox --list); do [ -e "/image/bin/$applet" ] || ln -s busybox "/image/bin/$applet"; done; \
    ln -s /bin/env /image/usr/bin/env; \
    cp /etc/ssl/certs/ca-certificates.crt /image/etc/ssl/certs/; \
    printf '%s\n' root:x:0:0::/root:/bin/sh consul:x:100:1000::/home/consul:/sbin/nologin nobody:x:65534:65534::/:/sbin/nologin >/image/etc/passwd; \
    printf '%s\n' root:x:0: consul:x:1000: nobody:x:65534: >/image/etc/group

FROM scratch
COPY --from=packages /image /
RUN mkdir -p /home/consul /consul/data /consul/config && chown -R consul:consul /home/consul /consul && consul version
COPY docker-entrypoint.sh /usr/local/bin/
VOLUME /consul/data
EXPOSE 8300 8301 8301/udp 8302 8302/udp 8500 8600 8600/udp
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["agent", "-dev", "-client", "0.0.0.0"]
