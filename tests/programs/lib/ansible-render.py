"""Prints the renderer's reply. usage: PYTHON ansible-render.py REQUEST, with the Python of an Ansible."""

import json
import subprocess
import sys
from pathlib import Path

modules = {path.stem: path.read_text() for path in (Path(__file__).resolve().parents[3] / "stdlib/render").glob("*.py")}
request = json.dumps({"modules": modules, **json.loads(sys.argv[1])})
sys.exit(subprocess.run([sys.executable, "-B", "-c", modules["boot"]], input=request.encode(), check=False).returncode)
