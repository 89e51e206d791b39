services:
  lb:
    networks: [back]
