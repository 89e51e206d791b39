"""Validates every manifest below a folder. usage: manifests.py BUILDS DEFINITIONS..."""

import copy
import sys
from pathlib import Path

import jsonschema
import kubernetes_validate
import yaml

KUBERNETES = "1.31"
# What hacc writes: each has to occur, so that no kind goes unchecked.
KINDS = {
    "Binding", "Exchange", "Federation", "Namespace", "Permission", "PodDisruptionBudget", "Policy", "Queue", "RabbitmqCluster",
    "Secret", "Shovel", "User", "Vhost",
}


def strict(schema):
    """Kubernetes drops fields that a definition does not have; here they are mistakes."""
    if "properties" in schema and not schema.get("x-kubernetes-preserve-unknown-fields"):
        schema.setdefault("additionalProperties", False)
    for inner in [*schema.get("properties", {}).values(), schema.get("items")]:
        if inner:
            strict(inner)
    return schema


def definitions(folders):
    found = {}
    for file in (file for folder in folders for file in Path(folder).glob("*.yaml")):
        spec = yaml.safe_load(file.read_text())["spec"]
        for version in spec["versions"]:
            schema = strict(version["schema"]["openAPIV3Schema"])
            found[f"{spec['group']}/{version['name']}", spec["names"]["kind"]] = jsonschema.Draft4Validator(schema)
    return found


def mistakes(manifest, operators):
    if not manifest["apiVersion"].startswith("rabbitmq.com/"):
        try:
            kubernetes_validate.validate(manifest, KUBERNETES, strict=True)
        except kubernetes_validate.ValidationError as error:
            return [error.message]
        return []
    validator = operators.get((manifest["apiVersion"], manifest["kind"]))
    if validator is None:
        sys.exit(f"no definition of {manifest['kind']} in these folders")
    return [f"{error.json_path}: {error.message}" for error in validator.iter_errors(manifest)]


def main():
    builds, operators = Path(sys.argv[1]), definitions(sys.argv[2:])
    results, samples = [], {}
    for file in sorted(builds.glob("*/kubernetes/**/*.yaml")):
        manifests = list(yaml.safe_load_all(file.read_text()))
        samples.update((manifest["kind"], manifest) for manifest in manifests)
        results.append((file.relative_to(builds), [text for manifest in manifests for text in mistakes(manifest, operators)]))
    results.append(("every kind occurs", sorted(KINDS ^ samples.keys())))
    for kind, sample in sorted(samples.items()):
        broken = copy.deepcopy(sample)
        broken.get("spec", broken)["noSuchField"] = 1
        results.append((f"an unknown field of {kind} is refused", [] if mistakes(broken, operators) else ["it is accepted"]))
    for what, wrong in results:
        print(f"FAIL {what}: {'; '.join(wrong)[:400]}" if wrong else f"ok   {what}")
    failed = sum(bool(wrong) for _, wrong in results)
    print(f"{len(results) - failed} passed, {failed} failed")
    return 1 if failed else 0


sys.exit(main())
