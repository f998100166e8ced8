#!/usr/bin/env python3
"""Maintains the table in docs/reference/compatibility.md: Apache Hadoop's own test classes, run on Apache HDFS and on rfs.

compatibility.py write [rfs|apache] CLASS...   runs the classes on both, or on one, and writes their rows. It does not
                                               change the reasons for differences; write missing ones by hand
compatibility.py check [CLASS...]              runs these classes, or all in the table, on rfs. The exit code is 1 when
                                               fewer tests of a class pass than its row says

CLASS#method is one test. You may leave out "org.apache.hadoop." in a class name. Needs Java, Maven
and a build of rfs.
"""
import os
import re
import subprocess
import sys

PROJECT = os.path.abspath(os.path.join(os.path.dirname(__file__), '../../../..'))
PAGE = os.path.join(PROJECT, 'docs/reference/compatibility.md')
COMPAT = os.path.join(PROJECT, 'tools/testing/compat')
# Some tests give the daemons a Java class that invents groups. Their configuration also lists these groups.
GROUPS = '-D hadoop.security.group.mapping=org.apache.hadoop.security.ShellBasedUnixGroupsMapping'
os.environ.setdefault('RFS_NAMENODE', f'{PROJECT}/node_modules/.bin/rfs namenode {GROUPS}')
os.environ.setdefault('RFS_DATANODE', f'{PROJECT}/node_modules/.bin/rfs datanode {GROUPS}')
HEAD = '| class | Apache | rfs | reason of a difference |\n|---|---|---|---|\n'
ROW = re.compile(r'^\| `([\w.#]+)` \| ([^|]*) \| ([^|]*) \| (.*?) ?\|$', re.M)
NOT_RUN = '?'


def passed(target, name):
    """The number of tests that pass, and the names of those that fail."""
    run = subprocess.run([os.path.join(COMPAT, 'run.sh'), target, name], cwd=PROJECT, text=True,
                         stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, check=False)
    failed = [line.split()[1].split('.')[-1] for line in run.stdout.splitlines() if line.startswith('FAIL ')]
    return sum(line.startswith('PASS ') for line in run.stdout.splitlines()), failed


def read():
    with open(PAGE, encoding='utf-8') as page:
        text = page.read()
    return text, {name: [apache, rfs, reason] for name, apache, rfs, reason in ROW.findall(text)}


def write(name, results):
    """Reads the page again first, because a class runs for minutes and other processes may have written rows."""
    text, rows = read()
    row = rows.setdefault(name, [NOT_RUN, NOT_RUN, ''])
    for target, count in results.items():
        row[('apache', 'rfs').index(target)] = str(count)
    lines = [f'| `{each}` | {apache} | {rfs} | {reason} |'.replace('  |', ' |')
             for each, (apache, rfs, reason) in sorted(rows.items())]
    before, after = text.split(HEAD)
    rest = after[after.index('\n\n'):] if '\n\n' in after else '\n'
    with open(PAGE, 'w', encoding='utf-8') as page:
        page.write(before + HEAD + '\n'.join(lines) + rest)


def main():
    verb, words = sys.argv[1], [word.removeprefix('org.apache.hadoop.') for word in sys.argv[2:]]
    if verb == 'write':
        targets = [words.pop(0)] if words[0] in ('rfs', 'apache') else ['apache', 'rfs']
        for name in words:
            results = {}
            for target in targets:
                results[target], failed = passed(target, name)
                print(f'{target} {name}: {results[target]} pass', *(f'\n  fails: {test}' for test in failed), flush=True)
            write(name, results)
        return 0
    short = 0
    rows = read()[1]
    for name in words or rows:
        wanted = rows[name][1]
        count, failed = passed('rfs', name)
        enough = wanted == NOT_RUN or count >= int(wanted)
        short += not enough
        print('ok  ' if enough else 'FAIL', name, f'{count} of {wanted}', *([] if enough else failed), flush=True)
    return 1 if short else 0


sys.exit(main())
