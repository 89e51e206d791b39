# etcd, which reads ETCD_… from its environment, as in the image of its project.
ARG BASE
FROM $BASE
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends etcd-client etcd-server && rm -rf /var/lib/apt/lists/*
CMD ["etcd"]
