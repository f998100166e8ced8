// generate ROOT COUNT SEED: writes configuration directories with random site files, and the list of their keys.
// read ROOT COUNT: prints what rfs reads from them.
import { mkdirSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import {
  ConfigError,
  hadoopDefault,
  javaSystemProperties,
  loadConfig,
  readConfigDirectory,
} from '../../../../common/base/dist/config/index.js';
import { seededRandom } from '../../../../common/base/dist/system/index.js';

const [verb, root, count, seed] = process.argv.slice(2);
const random = seededRandom(seed ?? '');
const pick = (...choices) => choices[random.below(choices.length)];
const oneIn = (odds) => random.below(odds) === 0;
const upTo = (most, make) => Array.from({ length: random.below(most + 1) }, make).join('');

/** A key of each kind: the site's own, untrimmed ones, and ones with defaults under their current and old names. */
const KEYS = 'a b c x.acl x.password fs.defaultFS fs.default.name dfs.blocksize dfs.block.size'.split(' ');
const VARIABLES = `a b c unknown user.name java.io.tmpdir hadoop.tmp.dir fs.default.name dfs.replication env.SITE_WORD
  env.SITE_EMPTY env.SITE_UNSET env.SITE_WORD:-d env.SITE_EMPTY:-d env.SITE_EMPTY-d env.SITE_UNSET-d-e env.SITE_UNSET:-
  env. constructor`.split(/\s+/);
const WORDS = [
  'x',
  '7',
  '007',
  'true',
  '/p,q',
  ' ',
  '\n  ',
  '\t',
  '\r\n',
  'é',
  '\u00a0',
  '\u0080',
  '>',
  '$',
  '{',
  '}',
  '$&amp;',
];
const REFERENCES = '&amp; &lt; &quot; &apos; &#39; &#x2B; &#10; &#32; &#x1F600; &amp;lt; &#38;#39; &my-host.1;'.split(
  ' ',
);
const MARKUP = ['<![CDATA[<&amp;> ]]>', '<![CDATA[]]>', '<!-- <value>no</value> -->', '<?skip this?>', '<b>y</b>'];
const FAULTS = [
  '<property>',
  '<a>&nbsp;</a>',
  '<a>x & y</a>',
  '<a>&#0;</a>',
  '</other>',
  '<xi:include href="absent.xml"/>',
];

const variable = () => `$\{${oneIn(12) ? pick('', 'a b', `env.SITE_UNSET:-${variable()}`) : pick(...VARIABLES)}}`;
const plainText = () => pick(pick(...WORDS), pick(...WORDS), pick(...REFERENCES), variable());
const text = () => upTo(4, () => (oneIn(6) ? pick(...MARKUP) : plainText()));
const keyName = () => (oneIn(6) ? ` ${pick(...KEYS)}\n` : pick(...KEYS));
const finalWord = () => pick('true', 'true', 'false', 'TRUE', ' true', '');

function property(site) {
  const attributes = [
    oneIn(4) ? ` name="${keyName()}"` : '',
    oneIn(5) ? ` value='${upTo(3, plainText)}'` : '',
    oneIn(20) ? ` final="${finalWord()}"` : '',
  ];
  const children = [
    oneIn(6) ? '' : `<name>${keyName()}</name>`,
    oneIn(8) ? pick('', '<value/>') : `<value>${text()}</value>`,
    oneIn(6) ? `<final>${finalWord()}</final>` : '',
    oneIn(5) ? pick(`<description>${text()}</description>`, `<value>${text()}</value>`, '<tag>T</tag>') : '',
    oneIn(15) ? element(site) : '',
  ];
  if (oneIn(4)) children.reverse();
  return `<property${attributes.join('')}>${children.join(pick('', '\n    '))}</property>\n`;
}

function include(site) {
  const name = `${pick('', 'more/')}part${site.parts++}.xml`;
  const isMissing = oneIn(3);
  if (!isMissing) writeDocument(site, name);
  const href = pick(name, name, join(site.directory, name), `file://${join(site.directory, name)}`);
  const fallback = isMissing || oneIn(2) ? `<xi:fallback>${upTo(2, () => element(site))}</xi:fallback>` : '';
  const [tag, namespace] = pick(['xi:include', ''], ['include', ' xmlns="http://www.w3.org/2001/XInclude"']);
  return `<${tag}${namespace} href="${href}">${fallback}</${tag}>\n`;
}

function element(site) {
  if (oneIn(250)) return pick(...FAULTS);
  if (oneIn(8) && site.parts < 5) return include(site);
  if (oneIn(12)) return `<!-- ${property({ ...site, parts: 5 }).replaceAll('--', '')} -->`;
  const group = pick('configuration', 'group');
  return oneIn(8) ? `<${group}>${upTo(3, () => element(site))}</${group}>` : property(site);
}

function writeDocument(site, name) {
  const [encoding, encode] = pick(
    ['UTF-8', (xml) => Buffer.from(xml)],
    ['utf-8', (xml) => Buffer.from(`\ufeff${xml}`)],
    ['ISO-8859-1', (xml) => Buffer.from(xml, 'latin1')],
    ['UTF-16', (xml) => Buffer.from(`\ufeff${xml}`, 'utf16le')],
    ['UTF-16', (xml) => Buffer.from(`\ufeff${xml}`, 'utf16le').swap16()],
  );
  const top = oneIn(10) ? 'settings' : 'configuration';
  const xml = `<?xml version="1.0" encoding="${encoding}"?>
<?xml-stylesheet type="text/xsl" href="configuration.xsl"?>
<!DOCTYPE ${top} [<!ENTITY my-host.1 "host one">]>
<${top} xmlns:xi="http://www.w3.org/2001/XInclude">\n${upTo(7, () => element(site))}</${top}>\n`;
  writeFileSync(join(site.directory, name), encode(xml));
}

function generate(directory) {
  mkdirSync(join(directory, 'more'), { recursive: true });
  const site = { directory, parts: 0 };
  for (const name of ['core-site.xml', 'hdfs-site.xml']) writeDocument(site, name);
}

function read(directory) {
  try {
    const environment = process.env;
    const system = javaSystemProperties(userInfo(), environment);
    const config = loadConfig({}, { xml: readConfigDirectory(directory), environment, system });
    return KEYS.flatMap((key) => {
      const value = config.raw(key) ?? hadoopDefault(key);
      return value === undefined ? [] : [`${key}=${value.replaceAll('\n', '\\n')}`];
    });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return ['refused'];
  }
}

for (let number = 0; number < Number(count); number++) {
  const directory = join(root, String(number));
  if (verb === 'generate') generate(directory);
  else for (const line of read(directory)) console.log(`${number} ${line}`);
}
if (verb === 'generate') writeFileSync(join(root, 'keys'), KEYS.join('\n'));
