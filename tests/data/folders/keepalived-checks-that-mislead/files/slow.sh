#!/bin/bash
sleep 5
pidof nginx
