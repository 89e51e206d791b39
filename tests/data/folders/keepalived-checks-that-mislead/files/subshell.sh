#!/bin/bash
pidof nginx || (exit 1)
exit 0
