services:
  shop:
    image: acme/shop:1.4.2
