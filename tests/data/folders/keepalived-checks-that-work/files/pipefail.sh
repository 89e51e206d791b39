#!/bin/bash
set -o pipefail
pidof nginx | wc -l
