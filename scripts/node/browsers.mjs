/**
 * Reports JavaScript and CSS in web/ that a supported browser lacks, since no test runs in the oldest versions.
 * scripts/check-web runs it. MDN's data tells since when each browser has a feature, even if only in part, and
 * TypeScript tells whether a name is built in.
 *
 * A file may use a newer feature if it tests for it, as in `navigator.share?.(…)`, `if (navigator.share)` or `@supports`.
 */

import { readFileSync } from "node:fs";
import { relative, resolve } from "node:path";
import data from "@mdn/browser-compat-data" with { type: "json" };
import ts from "typescript";

// docs/browsers.md names these versions, and web/ui/theme.css shows a message in older ones.
const APPLICATION = { safari_ios: 15.4, chrome: 108, firefox: 121 };
const OLD_PHONES = { safari_ios: 15, chrome: 96, firefox: 96 };
/** These files, and the modules that they import, must also work on old phones. */
const FOR_OLD_PHONES = /^web\/(public\/|screens\/sign_in\/|canvass\/base.css|parts\/theme.css)/;
/** A browser that ignores these still shows a usable page. */
const DECORATION = /^(accent-color|break-\w+|cursor|\w+-color-adjust|size|@page|:focus-visible|imageSmoothingQuality)$/;

const { builtins } = data.javascript;
const GLOBALS = new Map(Object.entries({ ...data.api.Window, ...data.api, ...builtins, ...builtins.Intl }));
/** Maps each property or method name to the most widely supported MDN entry of that name. */
const MEMBERS = new Map();
for (const [name, member] of [...GLOBALS.values()].flatMap(Object.entries)) {
  // MDN lists `style.maxHeight` only as a CSS property.
  if (!member?.__compat || name.replace(/[A-Z]/g, "-$&").toLowerCase() in data.css.properties) continue;
  const known = MEMBERS.get(name);
  const isWider = (browsers) => findLacking(known, browsers) && !findLacking(member, browsers);
  if (!known || [OLD_PHONES, APPLICATION].some(isWider)) MEMBERS.set(name, member);
}

const config = ts.getParsedCommandLineOfConfigFile(resolve("web/tsconfig.json"), {}, ts.sys);
const program = ts.createProgram(config.fileNames, { ...config.options, lib: ["lib.esnext.full.d.ts"] });
const checker = program.getTypeChecker();
const nameOf = (file) => relative(".", file.fileName);
const modules = program.getSourceFiles().filter((file) => /^web\/(?!lib\/).*\.js$/.test(nameOf(file)));

function descendantsOf(node, found = []) {
  found.push(node);
  node.forEachChild((child) => void descendantsOf(child, found));
  return found;
}

/** Returns the modules that a module loads. Types that it imports in comments are not loaded. */
const importsOf = (file) =>
  descendantsOf(file)
    .filter((node) => ts.isStringLiteral(node) && /^\..*\.js$/.test(node.text))
    .map((node) => program.getSourceFile(resolve(file.fileName, "..", node.text)))
    .filter((importedFile) => modules.includes(importedFile));

/**
 * Returns MDN's entry for a name such as `structuredClone`, `AbortSignal.timeout` or `list.toSorted`. Finding the type
 * of every expression takes too long, so a member counts as old if any class has long had a member of that name.
 */
function findByName(name) {
  const object = name.parent.name === name && name.parent.expression;
  if (!object || object.text === "window") return GLOBALS.get(name.text);
  const owner = GLOBALS.get(object.text);
  return owner?.[`${name.text}_static`] ?? owner?.[name.text] ?? MEMBERS.get(name.text);
}

function isBuiltIn(name) {
  const declarations = checker.getSymbolAtLocation(name)?.declarations ?? [];
  return declarations.some((declaration) => program.isSourceFileDefaultLibrary(declaration.getSourceFile()));
}

function findInScript(node) {
  if (ts.isIdentifier(node)) {
    const feature = findByName(node);
    return feature?.__compat && findLacking(feature, OLD_PHONES) && isBuiltIn(node) ? feature : undefined;
  }
  if (ts.isClassStaticBlockDeclaration(node)) return data.javascript.classes.static.initialization_blocks;
  if (ts.isRegularExpressionLiteral(node) && /\(\?<[=!]/.test(node.text))
    return data.javascript.regular_expressions.lookbehind_assertion;
  return undefined;
}

/** Returns the first of the browsers that lacks a feature, by name and version. */
function findLacking(feature, browsers) {
  const has = ([browser, version]) =>
    [feature.__compat.support[browser]]
      .flat()
      .filter((support) => !support.flags && !support.prefix && !support.alternative_name)
      .some((support) => Number(String(support.version_added).replace("≤", "")) <= version);
  const [browser, version] = Object.entries(browsers).find((browserAndVersion) => !has(browserAndVersion)) ?? [];
  return browser && `${data.browsers[browser].name} ${version}`;
}

/** Whether this use of the name is only a feature test. */
function isTest(name) {
  const node = name.parent.name === name ? name.parent : name;
  const { parent } = node;
  if (ts.isTypeOfExpression(parent) || ts.isIfStatement(parent) || parent.condition === node) return true;
  if (parent.operator === ts.SyntaxKind.ExclamationToken) return true;
  if (parent.operatorToken?.kind === ts.SyntaxKind.AmpersandAmpersandToken) return parent.left === node;
  return Boolean(parent.questionDotToken) && parent.expression === node;
}

function scriptUses(file) {
  const nodes = descendantsOf(file).map((node) => ({ node, feature: findInScript(node) }));
  const tested = nodes.filter(({ node, feature }) => feature && isTest(node)).map(({ feature }) => feature);
  return nodes
    .filter(({ feature }) => feature && !tested.includes(feature))
    .map(({ node, feature }) => ({ feature, text: node.getText(), index: node.getStart() }));
}

const { properties, selectors, types, "at-rules": atRules } = data.css;
/** Each pattern with the function that finds MDN's entry for a match. They rely on Biome's format. */
const STYLE_PATTERNS = [
  [/(?<=^ +)[a-z][\w-]+(?=:\s)/gm, ([name]) => properties[name]],
  [
    /(?<=^ +([a-z][\w-]+):\s[^;{]*)\b[a-z][\w-]+/gm,
    ([value, name]) => !DECORATION.test(name) && properties[name]?.[value],
  ],
  [/([a-z][\w-]+)(?=\()/g, ([name]) => types.color[name] ?? types[name]],
  [/:([a-z][\w-]+)/g, ([, name]) => selectors[name]],
  [/@([\w-]+)/g, ([, name]) => atRules[name]],
  [/\d[dsl]v[hw]\b/g, () => types.length.viewport_percentage_units_dynamic],
  [/@media[^{]*[<>]/g, () => atRules.media.range_syntax],
  [/&/g, () => selectors.nesting],
];

function styleUses(source) {
  const ignored = /\/\*.*?\*\/|"[^"\n]*"|^( *)@supports .*?^\1\}/gms;
  const code = source.replace(ignored, (part) => " ".repeat(part.length));
  return STYLE_PATTERNS.flatMap(([pattern, find]) =>
    [...code.matchAll(pattern)].map((match) => ({ feature: find(match), text: match[0], index: match.index })),
  ).filter(({ feature, text }) => feature && !code.includes(`-webkit-${text}:`));
}

function report(name, source, uses, isForOldPhones) {
  for (const { feature, text, index } of uses) {
    const browser = !DECORATION.test(text) && findLacking(feature, isForOldPhones ? OLD_PHONES : APPLICATION);
    const line = source.slice(0, index).split("\n").length;
    if (browser) console.log(`${name}:${line}: ${browser} lacks ${text}; use something older, or test for it first`);
  }
}

const forOldPhones = new Set(modules.filter((file) => FOR_OLD_PHONES.test(nameOf(file))));
for (const file of forOldPhones) for (const importedFile of importsOf(file)) forOldPhones.add(importedFile);
for (const file of modules) report(nameOf(file), file.text, scriptUses(file), forOldPhones.has(file));

for (const name of ts.sys.readDirectory("web", [".css"], ["lib"])) {
  const source = readFileSync(name, "utf8");
  report(name, source, styleUses(source), FOR_OLD_PHONES.test(name));
}
