# The contract of the official mariadb image on Debian's packages.
ARG BASE
FROM $BASE
ENV LANG=C.UTF-8
RUN groupadd -r -g 999 mysql && useradd -r -u 999 -g mysql -d /var/lib/mysql mysql \
 && apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends galera-4 gosu mariadb-backup mariadb-server openssl socat tzdata xz-utils zstd \
 && rm -rf /var/lib/apt/lists/* /var/lib/mysql /usr/bin/mysql* /usr/sbin/mysqld \
 && install -d -o mysql -g mysql /var/lib/mysql && install -d -o mysql -g mysql -m 1777 /run/mysqld
# The option files of the package stay, without what would not work in a container. The files in conf.d/ win.
RUN cd /etc/mysql && sed -i -E '/^(bind-address|log|user[[:space:]])/s/^/#/' mariadb.conf.d/*.cnf \
 && printf '[mariadb]\nskip-name-resolve\nhost-cache-size=0\n' >mariadb.conf.d/05-skipcache.cnf \
 && sed -i '\|^!includedir /etc/mysql/conf.d|d' mariadb.cnf && echo '!includedir /etc/mysql/conf.d/' >>mariadb.cnf
COPY docker-entrypoint.sh /usr/local/bin/
VOLUME /var/lib/mysql
EXPOSE 3306
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["mariadbd"]
