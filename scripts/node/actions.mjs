/**
 * Lists the web application's actions, and the writes that each can reach.
 *
 *     node scripts/node/actions.mjs [TEXT ...]   the actions whose names contain one of the texts, or all
 *     node scripts/node/actions.mjs --json       the same for tests/web/actions
 *     node scripts/node/actions.mjs --check      the faults, and status 1 if there are any
 *
 * An action is a form's `save` or `change`, the callback of `runMutation` or `confirmAndMutate`, or an `undo`, if it can
 * write. Its name is its file, the functions around it, and its kind: "screens/me/report:openReport:save". A shared form
 * or button that gets its write from its caller is one action for each caller, and is named after the caller.
 */

import path from "node:path";
import { parseArgs } from "node:util";
import { MAY_LOOK_UP, MAY_WRITE_TWICE, NO_ACTION } from "./action_exceptions.mjs";
import { Calls, isFunction, ts, visit } from "./calls.mjs";

const { values: options, positionals: texts } = parseArgs({
  options: { json: { type: "boolean" }, check: { type: "boolean" }, web: { type: "string" } },
  allowPositionals: true,
});
const WEB = path.resolve(options.web ?? path.join(import.meta.dirname, "../../web"));

const METHODS = { post: "POST", put: "PUT", patch: "PATCH", remove: "DELETE" };
/** The functions below the typed client, with the index of their path. They write if a body follows it. */
const PLAIN_SENDERS = { send: 0, request: 0, requestAsPerson: 0, sendAsPhoneAtOnce: 0, sendAsPhone: 1 };
/** The functions that run a button's action, with the index of that action. */
const BUTTONS = { runMutation: 0, confirmAndMutate: 1 };
const LOOPING_METHOD = /^(map|flatMap|forEach|reduce)$/;
/** A route with such a name only reads, so `lookUp` may call it. */
const READING_PATH = /\/(search|lookup|preview)$/;

const fileNames = ts.sys.readDirectory(WEB, [".js"], ["lib", "**/texts/**"]);
const program = ts.createProgram(fileNames, { allowJs: true, noLib: true, types: [], target: ts.ScriptTarget.Latest });
const files = fileNames.map((name) => program.getSourceFile(name));
const calls = new Calls(program.getTypeChecker(), files);

const moduleOf = (node) => path.relative(WEB, node.getSourceFile().fileName).replace(/\.js$/, "");
const lineOf = (node) => node.getSourceFile().getLineAndCharacterOfPosition(node.getStart()).line + 1;
const positionOf = (node) => `web/${moduleOf(node)}.js:${lineOf(node)}`;
/** The shared code that runs actions, and is no part of any. */
const isCore = (node) =>
  /^(lib\/|ui\/(form|submission|mutation|toast|dialog|layout|resource)$|api\/(attempts|client|requests|token)$)/.test(
    moduleOf(node),
  );

/** Returns the module of a node and the named functions around it, as in "screens/me/conversations:row.takeBack". */
function placeOf(node) {
  const names = [];
  for (let outer = node.parent; outer; outer = outer.parent) {
    const isVariable =
      ts.isVariableDeclaration(outer.parent ?? outer) || ts.isPropertyDeclaration(outer.parent ?? outer);
    const name = outer.name ?? (isVariable ? outer.parent.name : undefined);
    if (name && (isFunction(outer) || ts.isClassDeclaration(outer))) names.unshift(name.getText().replace("#", ""));
  }
  return `${moduleOf(node)}:${names.join(".")}`;
}

/** Returns the name under which the core declares the function that is called, or undefined for any other function. */
function coreNameOf(call) {
  const declaration = ts.isIdentifier(call.expression) ? calls.declarationOf(call.expression) : undefined;
  return declaration && isCore(declaration) ? declaration.name?.getText() : undefined;
}

/** Returns the paths that an expression can give, with `{}` for what is not known. */
function pathsOf(expression, scope) {
  const paths = calls.valuesOf(expression, scope).flatMap(({ node }) => {
    if (ts.isStringLiteralLike(node)) return node.text;
    if (!ts.isTemplateExpression(node)) return [];
    return node.head.text + node.templateSpans.map((span) => `{}${span.literal.text}`).join("");
  });
  return paths.length ? paths : ["/{}"];
}

/** Returns the routes to which a call writes, as in "POST /campaign/campaigns". It has several if its path is a choice. */
function routesOf(call, scope) {
  const name = coreNameOf(call);
  const index = PLAIN_SENDERS[name] ?? 0;
  const isPlainWrite = Object.hasOwn(PLAIN_SENDERS, name) && call.arguments.length > index + 1;
  if (!(Object.hasOwn(METHODS, name) || isPlainWrite)) return [];
  return pathsOf(call.arguments[index], scope).map((route) => `${METHODS[name] ?? "POST"} ${route}`);
}

// A count says how many writes each service can get, as in { campaign: 1, mail: 1 }.
const combine = (merge) => (counts) => {
  const result = {};
  for (const [service, count] of counts.flatMap(Object.entries)) result[service] = merge(result[service] ?? 0, count);
  return result;
};
const allOf = combine((first, second) => first + second);
const oneOf = combine(Math.max);
const repeated = (count) => allOf([count, count]);

function leaves(statement) {
  if (ts.isBlock(statement)) return statement.statements.some(leaves);
  return ts.isReturnStatement(statement) || ts.isThrowStatement(statement) || ts.isBreakStatement(statement);
}

/** Follows one action through all that it calls. */
class Walk {
  routes = new Set();
  writeCalls = new Set();
  /** The `undo` properties that the action passes, each with its scope. */
  undos = new Map();
  #stack = [];
  /** The functions on the stack that have called themselves, which counts as a loop. */
  #recursive = new Set();

  /** Counts the writes of calling `expression`. */
  countCall(expression, scope, args = []) {
    const targets = calls.valuesOf(expression, scope).filter(({ node }) => isFunction(node) && !isCore(node));
    return oneOf(targets.map((target) => this.#countFunction(target, args, scope)));
  }

  #countFunction({ node, scope }, args, callerScope) {
    if (this.#stack.includes(node)) this.#recursive.add(node);
    if (!node.body || this.#stack.includes(node)) return {};
    this.#stack.push(node);
    const count = this.#count(node.body, new Map(scope).set(node, { args, scope: callerScope }));
    this.#stack.pop();
    return this.#recursive.delete(node) ? repeated(count) : count;
  }

  #count(node, scope) {
    if (!node) return {};
    const count = (child) => this.#count(child, scope);
    if (kindOf(node) === "undo") this.undos.set(node, scope);
    if (isFunction(node)) return {};
    if (node.statements) return this.#countStatements(node.statements, scope);
    if (ts.isCaseBlock(node)) return oneOf(node.clauses.map(count));
    if (ts.isIfStatement(node))
      return allOf([count(node.expression), oneOf([node.thenStatement, node.elseStatement].map(count))]);
    if (ts.isConditionalExpression(node))
      return allOf([count(node.condition), oneOf([node.whenTrue, node.whenFalse].map(count))]);
    const parts = [];
    ts.forEachChild(node, (child) => {
      const isLoopBody = ts.isIterationStatement(node, false) && child === node.statement;
      parts.push(isLoopBody ? repeated(count(child)) : count(child));
    });
    if (ts.isCallExpression(node)) parts.push(this.#countCallExpression(node, scope));
    return allOf(parts);
  }

  /** What follows an early return is the alternative to it. */
  #countStatements([first, ...rest], scope) {
    if (!first) return {};
    const later = this.#countStatements(rest, scope);
    if (!ts.isIfStatement(first) || first.elseStatement || !leaves(first.thenStatement)) {
      return allOf([this.#count(first, scope), later]);
    }
    return allOf([this.#count(first.expression, scope), oneOf([this.#count(first.thenStatement, scope), later])]);
  }

  #countCallExpression(call, scope) {
    const routes = routesOf(call, scope);
    if (routes.length) {
      this.writeCalls.add(call);
      for (const route of routes) this.routes.add(route);
      return oneOf(routes.map((route) => ({ [route.split("/")[1]]: 1 })));
    }
    if (coreNameOf(call) === "secondStep") {
      const done = calls.propertyOf(call.arguments[1], "done", scope);
      const afterwards = oneOf(done.map((value) => this.countCall(value.node, value.scope)));
      return allOf([this.countCall(call.arguments[0], scope), afterwards]);
    }
    const isBuiltIn = !calls.valuesOf(call.expression, scope).some(({ node }) => isFunction(node));
    if (!isBuiltIn || !ts.isPropertyAccessExpression(call.expression)) {
      return this.countCall(call.expression, scope, call.arguments);
    }
    // A method such as `then` or `map` calls the functions that it gets.
    const count = allOf(call.arguments.map((argument) => this.countCall(argument, scope)));
    return LOOPING_METHOD.test(call.expression.name.text) ? repeated(count) : count;
  }
}

/** Returns the kind of action that a node declares, if any. */
function kindOf(node) {
  if (ts.isCallExpression(node)) return Object.hasOwn(BUTTONS, coreNameOf(node)) ? "button" : undefined;
  const name = node.parent && ts.isObjectLiteralExpression(node.parent) ? node.name?.getText() : undefined;
  if (name === "undo") return name;
  if (name !== "save" && name !== "change") return undefined;
  const isForm = node.parent.properties.some(
    (other) => ts.isSpreadAssignment(other) || other.name.getText() === "fields",
  );
  return isForm ? name : undefined;
}

/**
 * Follows the action that `node` declares. If its writes depend on the arguments of a function around it, it is followed
 * once for each call of that function. Returns the walks, each with the node after which it is named.
 */
function follow(node, callers = []) {
  const scope = calls.scopeOf(callers);
  const walk = new Walk();
  calls.unboundCalled.clear();
  const action = kindOf(node) === "button" ? node.arguments[BUTTONS[coreNameOf(node)]] : node;
  const count = walk.countCall(action, scope);
  const site = callers.at(-1)?.call ?? node;
  const own = walk.routes.size ? [{ walk, count, site, node, scope }] : [];
  const outer = [...calls.unboundCalled].find((candidate) => ts.findAncestor(site, (above) => above === candidate));
  if (!outer || callers.some(({ callee }) => callee === outer)) return own;
  const byCaller = calls.callsOf(outer).flatMap((call) => follow(node, [...callers, { callee: outer, call }]));
  return byCaller.some((found) => found.walk.writeCalls.size > walk.writeCalls.size || !walk.routes.size)
    ? byCaller
    : own;
}

/** Returns the forms' and the buttons' actions, each followed by its undo. */
function findActions() {
  const found = [];
  for (const file of files.filter((candidate) => !isCore(candidate))) {
    visit(file, (node) => {
      const kind = kindOf(node);
      if (kind && kind !== "undo") found.push(...follow(node).map((action) => ({ ...action, kind })));
    });
  }
  const timesUsed = new Map();
  return found.flatMap((action) => {
    const plainName = `${placeOf(action.site)}:${action.kind}`;
    timesUsed.set(plainName, (timesUsed.get(plainName) ?? 0) + 1);
    action.name = timesUsed.get(plainName) > 1 ? `${plainName}${timesUsed.get(plainName)}` : plainName;
    // The `change` of a form that also has `save` runs only after a lost response, so it belongs to the same case.
    const isSameForm = (other) => other.node.parent === action.node.parent && other.kind === "save";
    const isSameCaller = (other) =>
      other.site === action.site || other.site === other.node || action.site === action.node;
    const save = action.kind === "change" && found.find((other) => isSameForm(other) && isSameCaller(other));
    // Such a form offers only the undo of its `save`.
    if (save) return [Object.assign(action, { owner: save })];
    const walk = new Walk();
    const count = oneOf([...action.walk.undos].map(([undo, scope]) => walk.countCall(undo, scope)));
    const undo = { name: `${action.name}:undo`, kind: "undo", walk, count, site: action.site, owner: action };
    return walk.routes.size ? [action, undo] : [action];
  });
}

function* findFaults(actions) {
  const unused = new Set([MAY_WRITE_TWICE, NO_ACTION, MAY_LOOK_UP].flatMap(Object.keys));
  const isExcepted = (exceptions, name) => {
    const start = Object.keys(exceptions).find((candidate) => name.startsWith(candidate));
    unused.delete(start);
    return Boolean(start);
  };
  for (const { name, count, site, walk } of actions) {
    for (const service of Object.keys(count).filter((candidate) => count[candidate] > 1)) {
      if (isExcepted(MAY_WRITE_TWICE, name)) continue;
      const routes = [...walk.routes].filter((route) => route.includes(` /${service}/`)).join(", ");
      yield `${positionOf(site)}: ${name} can write twice to ${service} (${routes}); give it one route that does it all`;
    }
  }
  const reached = new Set(actions.flatMap(({ walk }) => [...walk.writeCalls]));
  const allCalls = [];
  for (const file of files.filter((candidate) => !isCore(candidate))) {
    visit(file, (node) => {
      if (ts.isCallExpression(node)) allCalls.push(node);
    });
  }
  const strays = allCalls.filter((call) => !reached.has(call) && routesOf(call, new Map()).length);
  for (const call of strays.filter((stray) => !isExcepted(NO_ACTION, placeOf(stray)))) {
    const remedy = "call it from a form or from runMutation, or use lookUp if it only reads";
    yield `${positionOf(call)}: ${routesOf(call, new Map())} in ${placeOf(call)} belongs to no action; ${remedy}`;
  }
  for (const call of allCalls.filter((candidate) => coreNameOf(candidate) === "lookUp")) {
    for (const route of pathsOf(call.arguments[0], new Map())) {
      unused.delete(route);
      if (READING_PATH.test(route) || Object.hasOwn(MAY_LOOK_UP, route)) continue;
      const remedy = "send it with post, or give its reason in MAY_LOOK_UP if it stores nothing";
      yield `${positionOf(call)}: lookUp calls ${route}, which may write; ${remedy}`;
    }
  }
  for (const name of unused) yield `scripts/node/action_exceptions.mjs: nothing needs the exception ${name}`;
}

const actions = findActions();
const listed = actions
  .filter(({ name }) => !texts.length || texts.some((text) => name.includes(text)))
  .map(({ name, kind, walk, owner }) => ({ name, kind, owner: owner?.name ?? null, routes: [...walk.routes] }));
if (options.check) {
  for (const fault of findFaults(actions)) {
    console.log(fault);
    process.exitCode = 1;
  }
} else if (options.json) {
  console.log(JSON.stringify(listed));
} else {
  for (const { name, owner, routes } of listed) console.log(`${owner ? "    " : ""}${name}  ${routes.join(", ")}`);
}
