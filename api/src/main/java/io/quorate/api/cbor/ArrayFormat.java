// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.api.cbor;

import java.lang.reflect.Array;

/** Encodes an array of a primitive type as a CBOR array. */
final class ArrayFormat extends CborFormat {
  private final Class<?> elementType;
  private final CborFormat element;

  ArrayFormat(Class<?> elementType, CborFormat element) {
    this.elementType = elementType;
    this.element = element;
  }

  @Override
  void write(CborWriter out, Object array) {
    int length = Array.getLength(array);
    out.list(length);
    for (int i = 0; i < length; i++) {
      element.write(out, Array.get(array, i));
    }
  }

  @Override
  Object read(CborReader in) {
    int length = in.array();
    Object array = Array.newInstance(elementType, length);
    for (int i = 0; i < length; i++) {
      Array.set(array, i, element.read(in));
    }
    return array;
  }
}
