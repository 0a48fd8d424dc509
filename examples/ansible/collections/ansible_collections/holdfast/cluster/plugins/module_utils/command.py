"""Runs the command holdfast for the modules of this collection."""

import json

# The change was made, but its result does not run, or not in time.
CHANGED_AND_FAILED = (113, 124)


def holdfast(module, words, stdin=None, changed=False):
    """Returns the JSON answer, or fails the task with the error and its hint.

    `changed` says that the task has already changed something.
    """
    program = module.get_bin_path("holdfast", required=True)
    code, out, err = module.run_command(
        [program, *words, "--json"], data=stdin, binary_data=True, expand_user_and_vars=False
    )
    for line in err.splitlines():
        if line.startswith("warning: "):
            module.warn(line[len("warning: "):])
    try:
        answer = json.loads(out)
    except ValueError:
        module.fail_json(msg=err.strip() or "holdfast printed no JSON", rc=code, changed=changed)
    if code != 0:
        error = answer.get("error", {})
        module.fail_json(
            msg=error.get("message", err.strip()),
            rc=code,
            changed=changed or code in CHANGED_AND_FAILED,
            **{key: error[key] for key in ("code", "hint", "problems") if key in error}
        )
    return answer


def change(module, words, stdin=None, changed=False):
    """Makes a change and waits for its result; in check mode the cluster only plans it."""
    wait = module.params["wait"]
    if module.check_mode:
        words = [*words, "--dry-run"]
    elif wait:
        words = [*words, "--wait=" + wait]
    return holdfast(module, words, stdin, changed)


def finish(module, answers):
    """Ends the task with the sum of its changes."""
    result = {
        "changed": any(answer["changed"] for answer in answers),
        "plan": [line for answer in answers for line in answer.get("plan", [])],
    }
    for answer in answers:
        for line in answer.get("notRunning", []):
            module.warn(line)
    if result["plan"]:
        result["diff"] = {"prepared": "\n".join(result["plan"])}
    module.exit_json(**result)
