#!/bin/bash
pidof nginx || /usr/local/bin/resign
exit 0
