#!/bin/sh
docker compose up -d mail
docker compose up -d
