services:
  shop:
    image: example/shop:${SHOP_TAG}
    volumes:
      - type: bind
        target: /data
  job:
    image: example/job:${CI_COMMIT}
