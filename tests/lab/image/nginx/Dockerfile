# The contract of the official nginx:<version> image (Debian flavour) on Debian's packages.
ARG BASE
FROM ${BASE}

RUN groupadd --system --gid 101 nginx \
 && useradd --system --uid 101 --gid nginx --no-create-home --home-dir /nonexistent \
        --comment "nginx user" --shell /bin/false nginx

RUN printf '#!/bin/sh\nexit 101\n' > /usr/sbin/policy-rc.d && chmod 0755 /usr/sbin/policy-rc.d \
 && apt-get update \
 && apt-get install -y --no-install-recommends nginx libnginx-mod-stream curl gettext-base \
 && rm -rf /var/lib/apt/lists/* /usr/sbin/policy-rc.d

# Only Debian's package needs it.
RUN sed -i '/^Depends:/s/, iproute2//' /var/lib/dpkg/status && dpkg --purge iproute2

COPY nginx-with-stream /usr/local/lib/nginx-with-stream
RUN set -eu; \
    install -d /usr/lib/nginx/program; \
    dpkg-divert --local --rename --divert /usr/lib/nginx/program/nginx --add /usr/sbin/nginx; \
    mv /usr/local/lib/nginx-with-stream /usr/sbin/nginx; \
    chmod 0755 /usr/sbin/nginx; \
    rm -rf /etc/nginx/sites-* /etc/nginx/modules-* /etc/nginx/snippets /etc/nginx/conf.d; \
    install -d /etc/nginx/conf.d /docker-entrypoint.d /var/cache/nginx; \
    ln -sf /usr/lib/nginx/modules /etc/nginx/modules; \
    ln -sf /dev/stdout /var/log/nginx/access.log; \
    ln -sf /dev/stderr /var/log/nginx/error.log
COPY nginx.conf /etc/nginx/nginx.conf
COPY default.conf /etc/nginx/conf.d/default.conf
COPY docker-entrypoint.sh /
# *.envsh are sourced since September 2022 (1.22.1, 1.23.2).
RUN set -eu; \
    dpkg --compare-versions "$(dpkg-query -Wf '${Version}' nginx)" ge 1.22.1 || \
        sed -i '/\*\.envsh)/,/;;/d' /docker-entrypoint.sh; \
    sh -n /docker-entrypoint.sh; \
    nginx -t

EXPOSE 80
STOPSIGNAL SIGQUIT
ENTRYPOINT ["/docker-entrypoint.sh"]
CMD ["nginx", "-g", "daemon off;"]
