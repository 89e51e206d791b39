#!/bin/bash
VIP=192.168.10.100
nc -z -w 1 $VIP 80
