#!/bin/sh
docker compose up -d blog mail
