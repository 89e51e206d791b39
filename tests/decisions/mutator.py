"""Makes small wrong changes to shell, awk, Python and JavaScript.

Comparisons and boolean operators are exchanged, and each condition is forced to be true and false.
A table that notices both has taken both branches.
"""

import ast
import copy
import re
from collections.abc import Iterator
from dataclasses import dataclass

# Start, end, new text.
Edit = tuple[int, int, str]

# An order gets the other boundary, and its opposite.
EXCHANGES = {
    "<": ["<=", ">="], "<=": ["<", ">"], ">": [">=", "<="], ">=": [">", "<"],
    "==": ["!="], "!=": ["=="], "===": ["!=="], "!==": ["==="], "~": ["!~"], "!~": ["~"],
    "&&": ["||"], "||": ["&&"], "!": [""], ".some(": [".every("], ".every(": [".some("],
}  # fmt: skip
TEST_EXCHANGES = {
    "-lt": ["-le", "-ge"], "-le": ["-lt", "-gt"], "-gt": ["-ge", "-le"], "-ge": ["-gt", "-lt"], "-eq": ["-ne"], "-ne": ["-eq"],
    "=": ["!="], "==": ["!="], "!=": ["="], "<": [">"], ">": ["<"], "-z": ["-n"], "-n": ["-z"], "&&": ["||"], "||": ["&&"], "!": [""],
}  # fmt: skip
PYTHON_EXCHANGES: dict[type[ast.cmpop], list[type[ast.cmpop]]] = {
    ast.Lt: [ast.LtE, ast.GtE], ast.LtE: [ast.Lt, ast.Gt], ast.Gt: [ast.GtE, ast.LtE], ast.GtE: [ast.Gt, ast.Lt],
    ast.Eq: [ast.NotEq], ast.NotEq: [ast.Eq], ast.Is: [ast.IsNot], ast.IsNot: [ast.Is], ast.In: [ast.NotIn], ast.NotIn: [ast.In],
}  # fmt: skip
PYTHON_OPPOSITES = {"any": "all", "all": "any", "min": "max", "max": "min"}


@dataclass
class Mutant:
    line: int
    # The changed lines as one.
    text: str
    source: str


def mutants(name: str, source: str) -> list[Mutant]:
    first_line = source.partition("\n")[0]
    if name.endswith(".py") or re.match("#!.*python", first_line):
        edits = python_edits(source)
    elif name.endswith((".js", ".awk")):
        edits = c_like_edits(source, awk=name.endswith(".awk"))
    else:
        edits = shell_edits(source)
    found = []
    for start, end, new in sorted(set(edits)):
        if source[start:end] != new:
            text = source[:start].rpartition("\n")[2] + new + source[end:].partition("\n")[0]
            found.append(Mutant(source.count("\n", 0, start) + 1, " ".join(text.split()), source[:start] + new + source[end:]))
    return found


def lines_of(function: str, source: str) -> range:
    """The numbers of the lines of a function; none if it is not found."""
    name, flags = re.escape(function), re.MULTILINE | re.DOTALL
    python = rf"^( *)def {name}\(.*?(?=^(?!\1 )[ ]*[^\s)#]|\Z)"
    # It ends in its first line, or with a bracket below its first word.
    braces = rf"^([ \t]*)(?:(?:async )?function )?{name}\((?:[^\n]*\}}$|.*?^\1[}})])"
    defines = rf"(?=[ \t]*(?:(?:async )?function {name}\(|{name}\(\) [{{(]))"
    found = re.search(python, source, flags) or re.search(defines + braces, source, flags)
    if not found:
        return range(0)
    first = source.count("\n", 0, found.start()) + 1
    return range(first, first + found[0].rstrip().count("\n") + 1)


def shifted(edits: Iterator[Edit], offset: int) -> Iterator[Edit]:
    return ((start + offset, end + offset, new) for start, end, new in edits)


def closing(code: str, start: int) -> int:
    """The position after the bracket that closes the one at `start`."""
    pair, depth = {"(": "()", "{": "{}"}[code[start]], 0
    for at in range(start, len(code)):
        depth += (code[at] == pair[0]) - (code[at] == pair[1])
        if depth == 0:
            return at + 1
    raise ValueError(f"no end of {code[start : start + 40]!r}")


def python_variants(node: ast.AST) -> Iterator[tuple[ast.expr, ast.expr]]:
    conditions = [node.test] if isinstance(node, (ast.If, ast.IfExp)) else node.ifs if isinstance(node, ast.comprehension) else []
    for condition in conditions:
        yield condition, ast.Constant(True)
        yield condition, ast.Constant(False)
    if isinstance(node, ast.Compare):
        for index, operator in enumerate(node.ops):
            for other in PYTHON_EXCHANGES[type(operator)]:
                changed = copy.deepcopy(node)
                changed.ops[index] = other()
                yield node, changed
    elif isinstance(node, ast.BoolOp):
        yield node, ast.BoolOp(ast.Or() if isinstance(node.op, ast.And) else ast.And(), node.values)
        for dropped in node.values:
            yield node, ast.BoolOp(node.op, [value for value in node.values if value is not dropped])
    elif isinstance(node, ast.UnaryOp) and isinstance(node.op, ast.Not):
        yield node, node.operand
    elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in PYTHON_OPPOSITES:
        yield node.func, ast.Name(PYTHON_OPPOSITES[node.func.id], ast.Load())


def python_edits(source: str) -> Iterator[Edit]:
    lines = source.splitlines(keepends=True)

    def offset(line: int, column_in_bytes: int) -> int:
        return sum(map(len, lines[: line - 1])) + len(lines[line - 1].encode()[:column_in_bytes].decode())

    pending: list[ast.AST] = [ast.parse(source)]
    while pending:
        node = pending.pop()
        pending += [child for child in ast.iter_child_nodes(node) if not isinstance(child, ast.JoinedStr)]
        for old, new in python_variants(node):
            yield offset(old.lineno, old.col_offset), offset(old.end_lineno or 0, old.end_col_offset or 0), f"({ast.unparse(new)})"


STRING = r""""(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|`(?:\\.|[^`\\])*`"""
# A slash is a division only after an operand.
REGULAR_EXPRESSION = r"(?P<before>(?:^|[(,=:\[!&|?{};~>\n]|\breturn)[ \t]*)/(?![/*])(?:\\.|\[[^\]\n]*\]|[^/\\\n])+/"


def c_like_edits(source: str, awk: bool) -> Iterator[Edit]:
    """For JavaScript, awk and the arithmetic of the shell."""

    def hide(match: re.Match[str]) -> str:
        return (match["before"] or "").ljust(len(match[0]), " " if match["comment"] else "_")

    comment = r"#[^\n]*" if awk else r"//[^\n]*|/\*.*?\*/"
    code = re.sub(f"(?P<comment>{comment})|{STRING}|{REGULAR_EXPRESSION}", hide, source, flags=re.DOTALL)
    for match in re.finditer(r"=>|<<|>>+|[=!]==?|[<>]=?|!?~|&&|\|\||!|\.some\(|\.every\(", code):
        yield from ((*match.span(), new) for new in EXCHANGES.get(match[0], []))
    for match in re.finditer(r"\bif\s*\(", code):
        yield from ((match.end(), closing(code, match.end() - 1) - 1, forced) for forced in "01")
    for match in re.finditer(r"(?<!\?)\?(?![.?])", code):
        yield from ((*match.span(), forced) for forced in ("&& 0 ?", "|| 1 ?"))
    for match in re.finditer(r"\bcase ([^:]+):", code):
        yield *match.span(1), "NaN"
    at = 0
    while awk and (rule := re.compile(r"([^\s{;][^{\n]*?)?[ \t]*\{").search(code, at)):
        if rule[1] and not re.match(r"BEGIN|END|function\b", rule[1]):
            yield from ((*rule.span(1), forced) for forced in "01")
        at = closing(code, rule.end() - 1)


SHELL_PART = re.compile(r"""\\.|(?<![^\s;])\#[^\n]*|\$'(?:\\.|[^'\\])*'|'[^']*'|"|\$?\(\(|\$[({]|<<-?\s*['"]?(\w+)['"]?.*?\n\t*\1$""", re.DOTALL | re.MULTILINE)
QUOTED_PART = re.compile(r'\\.|"|\$\(\(|\$[({]', re.DOTALL)
SHELL_WORD = r"(?:[^\s;{}()&|]|(?<![&|])[&|](?![&|]))+"
SHELL_COMMAND = re.compile(rf"(?P<chained>(?:&&|\|\|)\s*)?(?P<keywords>(?:(?:if|elif|while|until|then|else|do|!)\s+)*)(?P<text>{SHELL_WORD}(?:[ \t]+{SHELL_WORD})*)")


def hide_shell_words(source: str, start: int, end: str, nested: list[Edit]) -> str:
    """The code from `start` up to the character `end`, with `_` for what is quoted or expanded. `nested` gets the edits of code in there."""
    code, depth = "", 0
    while (at := start + len(code)) < len(source):
        part = (QUOTED_PART if end == '"' else SHELL_PART).match(source, at)
        if source[at] == end and depth == 0:
            break
        if not part:
            depth += (source[at] == "(") - (source[at] == ")") if end == ")" else 0
            code += source[at]
            continue
        after = part.end()
        if part[0].endswith("(("):
            after = closing(source, part.end() - 2)
            arithmetic = re.sub(r"\$\{[^}]*\}|\$\([^()]*\)|\$[#?]", lambda word: "_" * len(word[0]), source[part.end() : after - 2])
            nested += shifted(c_like_edits(arithmetic, awk=False), part.end())
        elif part[0] == "$(":
            after += len(hide_shell_words(source, after, ")", [])) + 1
            nested += shifted(shell_edits(source[part.end() : after - 1]), part.end())
        elif part[0] in ('"', "${"):
            after += len(hide_shell_words(source, after, '"' if part[0] == '"' else "}", nested)) + 1
        elif part[0][0] == "'" and re.search(r"\bawk(\s+-[vF]\s*\S+)*\s+$", code):
            nested += shifted(c_like_edits(part[0][1:-1], awk=True), at + 1)
        # An arithmetic command is a condition, as `[ … ]` is.
        code += ("[[" if part[0] == "((" else "").ljust(after - at, " " if part[0][0] == "#" or part[0] == "\\\n" else "_")
    return code


def shell_edits(source: str) -> Iterator[Edit]:
    nested: list[Edit] = []
    code = hide_shell_words(source, 0, "", nested)
    yield from nested
    for test in re.finditer(r"(?<!\S)(\[\[?) (.*?)\s\]\]?(?![^\s;)])", code, re.DOTALL):
        for word in re.compile(r"\S+").finditer(code, *test.span(2)):
            yield from ((*word.span(), new) for new in TEST_EXCHANGES.get(word[0], []))
        operands = list(re.compile(r"(?<![&|])(?![&|]{2})\S+(?:\s+(?![&|]{2})\S+)*").finditer(code, *test.span(2)))
        for operand in operands if len(operands) > 1 else []:
            if operand[0].count("(") == operand[0].count(")"):
                yield from ((*operand.span(), forced) for forced in ("-n 1", "-z 1"))
        code = code[: test.start(2)] + "_" * len(test[2]) + code[test.end(2) :]
    for arm in re.finditer(r"(?:\bcase\s[^\n]*?\sin|;;)\s+(?!\s|esac\b)([^)]+)\)", code):
        for pattern in re.compile(r"[^\s|]+").finditer(code, *arm.span(1)):
            yield *pattern.span(), "no-match"
    for match in re.finditer(r"&&|\|\|(?! :)|(?<!\S)!(?=\s)", code):
        yield from ((*match.span(), new) for new in EXCHANGES[match[0]])
    for command in SHELL_COMMAND.finditer(code):
        is_tested = command["chained"] or "if" in command["keywords"] or command["text"].startswith(("[ ", "[[")) or re.match(r"\s*(&&|\|\|)", code[command.end() :])
        is_action = re.match(r"(return|exit|break|continue|echo|printf|true|false|:|fi|done|esac)(?!\S)|\w+\+?=|\d?[|<>]", command["text"])
        if is_tested and not is_action and not re.search("while|until", command["keywords"]):
            yield from ((*command.span("text"), forced) for forced in ("true", "false"))
