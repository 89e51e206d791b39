"""The images of the clusters, and root folders with their files."""
import functools
import hashlib
import tempfile
from pathlib import Path

from .process import CACHE, Fatal, Json, output, pipe, run


def release_root(release: str) -> Path:
    root = CACHE / release / "root"
    if not root.is_dir():
        raise Fatal(f"no root of {release}: run tests/programs/install")
    return root


@functools.cache
def image_id(image: str) -> str:
    result = run("docker", "image", "inspect", "--format", "{{.Id}}", image)
    if result.returncode:
        raise Fatal(f"no image {image}: run tests/lab/images ({result.stderr.strip()})")
    return result.stdout.strip().removeprefix("sha256:")


@functools.cache
def build(dockerfile: str) -> str:
    """Builds without a context, once: the Dockerfiles only install packages, and are not mutated."""
    dockerfile = dockerfile.replace("debian:bookworm-slim", "hacc-lab/base:bookworm")
    base = image_id(dockerfile.split()[1])
    tag = "hacc-lab/mutants:" + hashlib.sha256((base + dockerfile).encode()).hexdigest()[:16]
    if run("docker", "image", "inspect", tag).returncode:
        output("docker", "build", "--quiet", "--tag", tag, "-", input=dockerfile)
    return tag


def image_of(service: Json) -> str | None:
    """None if the service has no Dockerfile where it says."""
    if "build" not in service:
        return service["image"]
    dockerfile = Path(service["build"]["context"], service["build"].get("dockerfile", "Dockerfile"))
    return build(dockerfile.read_text()) if dockerfile.is_file() else None


def image_root(image: str) -> Path:
    root = CACHE / "mutants" / "roots" / image_id(image)[:16]
    if not root.is_dir():
        root.parent.mkdir(parents=True, exist_ok=True)
        part = Path(tempfile.mkdtemp(dir=root.parent))
        container = output("docker", "create", "--network", "none", image)
        try:
            pipe(["docker", "export", container], "tar", "-x", "--numeric-owner", "-C", part)
        finally:
            output("docker", "rm", "--volumes", container)
        part.rename(root)
    return root
