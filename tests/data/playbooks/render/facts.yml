lb:
  default_ipv4: {interface: eth7}
