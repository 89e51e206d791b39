#!/bin/bash
[ -n "$(pgrep -f nginx)" ]
