import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderManualPage } from './manual-page.js';

test('a manual page shows the text as it is', () => {
  const text = "Usage: rfs x [-a]\n.starts with a dot\n'and this\nC:\\directory\n\n";
  const page = renderManualPage({ command: 'rfs x', summary: 'does x', text, seeAlso: ['rfs'] }, '1.2.3');
  assert.equal(
    page,
    `.TH RFS-X 1 "" "rfs 1.2.3" "rfs"
.SH NAME
rfs\\-x \\- does x
.SH DESCRIPTION
.nf
Usage: rfs x [\\-a]
\\&.starts with a dot
\\&'and this
C:\\edirectory
.fi
.SH SEE ALSO
.BR rfs (1)
`,
  );
});
