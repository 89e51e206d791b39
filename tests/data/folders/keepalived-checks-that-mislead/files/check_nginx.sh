#!/bin/bash
pgrep nginx
