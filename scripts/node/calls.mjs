/**
 * Finds out which function an expression calls, through imports, variables, objects and parameters.
 *
 * A value is `{ node, scope }`: a function, an object or a literal in the source, and the arguments that are known there.
 * A scope maps a function to `{ args, scope }`, which are the arguments of its call and the caller's own scope.
 */

import { createRequire } from "node:module";

/** An `import` would take a second longer, to search the whole library for its exports. */
export const ts = createRequire(import.meta.url)("typescript");

const MAX_DEPTH = 12;

export const isFunction = (node) => ts.isFunctionLike(node) && "body" in node;

const nameOf = (node) => (node.name ?? node.parent.name)?.text;

/** Calls `see` with a node and with every node below it. */
export function visit(node, see) {
  see(node);
  ts.forEachChild(node, (child) => visit(child, see));
}

export class Calls {
  /** The functions whose arguments were needed, but not known. */
  unboundCalled = new Set();
  #checker;
  #callsByName = new Map();
  /** Asking the checker about a property is slow, so it is asked only about those that can belong to one of our classes. */
  #memberNames = new Set();
  #depth = 0;

  constructor(checker, files) {
    this.#checker = checker;
    for (const file of files) {
      visit(file, (node) => {
        if (ts.isClassElement(node) && ts.isClassDeclaration(node.parent)) this.#memberNames.add(nameOf(node));
        if (!ts.isCallExpression(node) && !ts.isNewExpression(node)) return;
        const name = (node.expression.name ?? node.expression).text;
        if (!this.#callsByName.has(name)) this.#callsByName.set(name, []);
        this.#callsByName.get(name).push(node);
      });
    }
  }

  callsOf(callee) {
    const target = ts.isConstructorDeclaration(callee) ? callee.parent : callee;
    const candidates = this.#callsByName.get(nameOf(target)) ?? [];
    return candidates.filter((call) => this.valuesOf(call.expression, new Map()).some(({ node }) => node === target));
  }

  /** Returns the scope within a chain of `{ callee, call }`, in which each call lies in the next one's callee. */
  scopeOf([first, ...outer]) {
    if (!first) return new Map();
    const scope = this.scopeOf(outer);
    return new Map(scope).set(first.callee, { args: first.call.arguments ?? [], scope });
  }

  declarationOf(node) {
    if (ts.isPropertyAccessExpression(node) && !this.#memberNames.has(node.name.text)) return undefined;
    const symbol = ts.isShorthandPropertyAssignment(node)
      ? this.#checker.getShorthandAssignmentValueSymbol(node)
      : this.#checker.getSymbolAtLocation(node);
    const isImport = symbol && symbol.flags & ts.SymbolFlags.Alias;
    return (isImport ? this.#checker.getAliasedSymbol(symbol) : symbol)?.valueDeclaration;
  }

  /** Returns the values that an expression or a declaration can have. */
  valuesOf(node, scope) {
    if (!node || this.#depth > MAX_DEPTH) return [];
    this.#depth++;
    const values = this.#evaluate(node, scope);
    this.#depth--;
    return values;
  }

  /** Returns the values that a property of an object can have. */
  propertyOf(object, name, scope) {
    return this.valuesOf(object, scope).flatMap((value) =>
      (value.node.properties ?? []).flatMap((property) => {
        if (ts.isSpreadAssignment(property)) return this.propertyOf(property.expression, name, value.scope);
        return property.name.getText() === name ? this.valuesOf(property, value.scope) : [];
      }),
    );
  }

  #evaluate(node, scope) {
    const valuesOf = (other) => this.valuesOf(other, scope);
    if (ts.isParenthesizedExpression(node) || ts.isAwaitExpression(node)) return valuesOf(node.expression);
    if (ts.isConditionalExpression(node)) return [node.whenTrue, node.whenFalse].flatMap(valuesOf);
    if (ts.isBinaryExpression(node))
      return [node.left, node.right].flatMap((side) =>
        side.name && this.declarationOf(side) === node ? [] : valuesOf(side),
      );
    if (ts.isIdentifier(node) || ts.isShorthandPropertyAssignment(node)) return valuesOf(this.declarationOf(node));
    if (ts.isParameter(node)) return this.#argumentFor(node, scope);
    if (ts.isBindingElement(node)) {
      const name = (node.propertyName ?? node.name).getText();
      return [...this.propertyOf(node.parent.parent, name, scope), ...valuesOf(node.initializer)];
    }
    if (ts.isPropertyAccessExpression(node)) {
      // A class's methods are known from its type, but an object's functions need the scope in which it was made.
      const declaration = this.declarationOf(node);
      if (declaration?.parent && ts.isClassDeclaration(declaration.parent)) return valuesOf(declaration);
      return this.propertyOf(node.expression, node.name.text, scope);
    }
    if (ts.isElementAccessExpression(node)) {
      const objects = valuesOf(node.expression);
      return objects.flatMap((object) =>
        (object.node.properties ?? []).flatMap((own) => this.valuesOf(own, object.scope)),
      );
    }
    if (ts.isCallExpression(node))
      return valuesOf(node.expression).flatMap((callee) => this.#resultOf(callee, node, scope));
    if (ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node) || ts.isPropertyDeclaration(node)) {
      return valuesOf(node.initializer);
    }
    return [{ node, scope }];
  }

  #argumentFor(parameter, scope) {
    const call = scope.get(parameter.parent);
    if (!call) this.unboundCalled.add(parameter.parent);
    const argument = call?.args[parameter.parent.parameters.indexOf(parameter)];
    return argument ? this.valuesOf(argument, call.scope) : this.valuesOf(parameter.initializer, scope);
  }

  #resultOf({ node: callee, scope }, call, callerScope) {
    if (!isFunction(callee) || !callee.body) return [];
    const inner = new Map(scope).set(callee, { args: call.arguments, scope: callerScope });
    if (!ts.isBlock(callee.body)) return this.valuesOf(callee.body, inner);
    const results = [];
    visit(callee.body, (node) => {
      if (ts.isReturnStatement(node) && ts.findAncestor(node, isFunction) === callee) results.push(node.expression);
    });
    return results.flatMap((result) => this.valuesOf(result, inner));
  }
}
