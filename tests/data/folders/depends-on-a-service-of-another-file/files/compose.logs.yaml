services:
  logs:
    image: shop/logs:1.4.2
    depends_on: [mq1]
