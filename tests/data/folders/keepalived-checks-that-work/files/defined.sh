#!/bin/bash
up() { pidof nginx; }
if up; then exit 0; elif [ -e /run/hold ]; then exit 0; else exit 2; fi
