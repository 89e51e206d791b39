#!/bin/bash
set -e
pidof nginx
echo up
