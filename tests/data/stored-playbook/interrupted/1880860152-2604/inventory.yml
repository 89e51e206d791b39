# Written by hacc: change the topology, not this file.
---
all:
  children:
    hacc:
      hosts:
        a:
          ansible_host: "192.168.10.10"
          hacc_address: "192.168.10.10"
          hacc_kind: docker
          hacc_services:
            shop-db1: db1
        b:
          ansible_host: "192.168.10.11"
          hacc_address: "192.168.10.11"
          hacc_kind: docker
          hacc_services:
            shop-cache1: cache1
            shop-web1: web1
    hacc_service:
      hosts:
        a: {}
        b: {}
  vars:
    hacc_out: "../out"
