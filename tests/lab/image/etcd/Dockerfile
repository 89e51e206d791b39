# The contract of the etcd project's image: three programs, and no shell. Debian's are not static, so the C library comes with them.
ARG BASE
FROM $BASE AS packages
RUN apt-get update && apt-get download etcd-client etcd-server && for package in etcd-*.deb; do dpkg -x "$package" /unpacked; done \
 && mkdir -p /image/usr/local/bin /image/var/etcd /image/tmp && chmod 1777 /image/tmp \
 && mv /unpacked/usr/bin/etcd /unpacked/usr/bin/etcdctl /unpacked/usr/bin/etcdutl /image/usr/local/bin/ \
 && ldd /image/usr/local/bin/* | grep -o '/lib[^ ]*\.so[^ ]*' | sort -u | xargs -r cp -L --parents -t /image

FROM scratch
COPY --from=packages /image /
WORKDIR /var/lib/etcd/
EXPOSE 2379 2380
CMD ["/usr/local/bin/etcd"]
