services:
  s1: {image: acme/shop:1.4.2, networks: {default: {ipv4_address: 10.40.0.11}}}
  s2: {image: acme/shop:1.4.2, networks: {default: {ipv4_address: 10.40.0.12}}}
  s3: {image: acme/shop:1.4.2, networks: {default: {ipv4_address: 10.40.0.13}}}
networks:
  default: {ipam: {config: [{subnet: 10.4.0.0/24}]}}
