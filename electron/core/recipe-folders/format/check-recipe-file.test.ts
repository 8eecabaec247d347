import { expect, it } from 'vitest';
import { recipeText, formatProblemLines } from '../../../../test/fakes/recipe-text.ts';
import { checkRecipeFile } from './check-recipe-file.ts';
import { readRecipeFile } from './read-recipe-file.ts';

const settings = 'settings: { size: { type: integer, default: 1, max: 5 }, label: { type: text, default: a } }';

/** The script begins in line 5, column 7, after a step that saves `token`. */
const withScript = (script: string) =>
  recipeText(`join:
  - { title: A, run: a, save: token }
  - title: B
    run: |
${script.replaceAll(/^/gm, '      ')}
${settings}`);

function found(text: string): readonly string[] {
  const { problems, warnings } = checkRecipeFile(text);
  return [...formatProblemLines(problems), ...formatProblemLines(warnings).map((one) => `warning ${one}`)];
}

it.each([
  'echo "$lab $node $address $addresses $members $leader $leaderAddress $size $label $token"',
  'echo $PATH $HOME $1 $@ $? $$ ${other:-none} ${image:?}',
  "jq '. as $all | $all' && awk '{ print $name }' && echo \"\\$name\" # $name",
  "cat <<'EOF'\n$name $((label))\nEOF",
  'a=1; for b in c; do read -r d e; done; printf -v f x; local g; mapfile h; ((i = 1)); echo $a $b $d $e $f $g $h $i',
  'for ((i = 0; i < size; i++)); do echo $((size * 0x10 + 16#ff + ${#label})); done',
  'number=$(printf %d "$token"); echo $((number + $(wc -w <<<"$label")))',
  '[ "$token" -eq 1 ] && [[ $token == 1 ]] && echo "${label:0:size}"',
  'declare -A seen; seen[$label]=1; echo "${seen[$label]}"',
  'echo "it’s “fine”"',
])('accepts %j', (script) => {
  expect(found(withScript(script))).toEqual([]);
});

it.each([
  ['true\necho "$adress" "$adress"', '6:13 This script has no variable `$adress`. Did you mean `$address`?'],
  ['echo ${leader_address}', 'Did you mean `$leaderAddress`?'],
  ['cat <<EOF\nport: $port\nEOF', '6:13 This script has no variable `$port`. If the `$` is for another program'],
  ['echo "$(echo `echo \\$port`)"', 'This script has no variable `$port`.'],
  ['echo $drill', 'This script has no variable `$drill`. Only other kinds of script get it.'],
  ['echo $((sise + 1))', '5:15 This script has no variable `$sise`. Did you mean `$size`?'],
  ['echo $((label * 2))', '5:15 `$label` can be any text, and arithmetic would run the commands in it.'],
  ['cat <<EOF\n$((1 + $token))\nEOF', '6:15 `$token` can be any text'],
  ['((${token} > 1))', '`$token` can be any text'],
  ['[[ $label -gt 1 ]]', '`$label` can be any text'],
  ['echo ${node:label}', '`$label` can be any text'],
  ['all=(a); echo ${all[$token]}', '`$token` can be any text'],
  ['let a=label+1', '`$label` can be any text'],
  ['a=${token#x}; b="$a"; echo $((b))', '`$b` can be any text'],
  ['true\nif true; then', '6:20 Bash cannot read this script: expected'],
  ['echo "a', '5:12 Bash cannot read this script: unterminated double quote.'],
  ['echo $(fi)', 'Bash cannot read this script'],
  ['cat <<EOF\n  a\n  EOF', '5:11 Bash cannot read this script: no line ends this here-document.'],
  ['echo a\u202eb', '5:13 This script has the invisible character U+202E.'],
  ['systemctl enable --now web', '5:30 The recipe has no service "web".'],
  ['echo $NODE', 'warning 5:12 Quorate does not set `$NODE`. Did you mean `$node`?'],
  ['. /etc/default/a; echo $port', 'warning 5:30 This script has no variable `$port`.'],
  ['eval "$label"', 'warning 5:7 `eval` runs whatever is in the values that it gets.'],
  ['echo {{ node }}', 'warning 5:12 Quorate never changes the text of a script. Write `$node`.'],
  ['echo “a b”', 'warning 5:12 Bash does not take U+201C (“) for a quote.'],
  ['ls –l', 'warning 5:10 Bash does not take U+2013 (–) for an option.'],
  ['apt-get install -y a', 'warning 5:7 Nodes cannot reach the internet.'],
])('finds what is wrong in %j', (script, message) => {
  expect(found(withScript(script))).toEqual([expect.stringContaining(message)]);
});

it('refuses a script that is nested too deeply to parse', () => {
  const script = `echo $((${'1+'.repeat(20_000)}1))`;
  expect(found(withScript(script))).toEqual([expect.stringContaining('Bash cannot read this script')]);
});

const saves = '[{ title: A, run: a, save: token }]';
const uses = '[{ title: B, run: echo $token }]';

it.each([
  [`prepare: ${saves}\njoin: ${uses}\nbootstrap: ${uses}`, []],
  [`bootstrap: ${saves}\njoin: ${uses}`, ['2:30 This script has no variable `$token`. A saved value only reaches']],
  ['join: [{ title: A, run: echo $token, save: token }]', ['A saved value only reaches']],
  ['databases: { db: { kind: majority, status: echo $leader } }', ['This one gets: lab, node, address.']],
  [`actions: { a: { title: A, on: lab, ${settings}, steps: [{ title: A, run: echo $size }] } }`, []],
  ['x-a: &a { title: A, run: echo $port }\njoin: [*a, *a]', ['1:31 This script has no variable `$port`.']],
  ['join:\n  - title: A\n    run: ! grep a b', ['3:5 YAML drops the `!` at the start of this script.']],
  ['join:\n  - title: A\n    run: echo "a #b"', ['Without quotes, YAML ends a value at ` #`']],
  ['join:\n  - title: A\n    run:\n      cd /tmp\n      ls', ['warning 3:5 YAML joins the lines of this script']],
  ['join:\n  - title: A\n    run: >\n      ls\n      --all |\n      sort', []],
  ['services: { web: { run: exec a } }', ['warning 1:13 No step enables the service "web"']],
  ['connect: [{ title: A, port: 1, commands: [a $host $port $HOME] }]', ['warning 1:45 `$host` is not replaced here.']],
])('checks scripts in their place: %j', (lines, messages) => {
  expect(found(recipeText(lines))).toEqual(messages.map((one): unknown => expect.stringContaining(one)));
});

it('leaves scripts alone in the recipe that a lab carries', () => {
  expect(readRecipeFile(withScript('echo $port')).problems).toEqual([]);
});

it.each([
  ['pattern: "*"', 'matches every line'],
  ['pattern: "^DENIED.*mode$"', 'not a regular expression'],
  [`pattern: a, command: "echo 'a"`, 'Bash cannot read this command'],
])('warns of a cause with %s', (keys, warning) => {
  expect(found(recipeText(`causes: [{ sentence: It fails., ${keys} }]`))).toEqual([expect.stringContaining(warning)]);
});
