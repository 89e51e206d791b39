FROM haproxy:2.6.12
USER root
RUN apt-get update \
 && apt-get install -y --no-install-recommends keepalived \
 && rm -rf /var/lib/apt/lists/*
