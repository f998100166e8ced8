#!/usr/bin/env python3
"""Maintains the table in docs/reference/compatibility.md: Apache Hadoop's own test classes, run on Apache HDFS and on rfs.

compatibility.py [rfs|apache] CLASS...   runs the classes on both, or on one, and writes their rows. It does not
                                         change the reasons for differences; write missing ones by hand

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
HEAD = '| class | Apache | rfs | reason for a difference |\n|---|---|---|---|\n'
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
    names = [word.removeprefix('org.apache.hadoop.') for word in sys.argv[1:]]
    targets = [names.pop(0)] if names[0] in ('rfs', 'apache') else ['apache', 'rfs']
    for name in names:
        results = {}
        for target in targets:
            results[target], failed = passed(target, name)
            print(f'{target} {name}: {results[target]} pass', *(f'\n  fails: {test}' for test in failed), flush=True)
        write(name, results)


main()
