#!/bin/bash
curl -sf http://localhost:8008/health && ! curl -sf http://localhost:8008/replica
