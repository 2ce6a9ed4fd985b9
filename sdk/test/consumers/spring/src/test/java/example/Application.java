// SPDX-License-Identifier: Apache-2.0
package example;

import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication
class Application {}
