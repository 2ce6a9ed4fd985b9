# SPDX-License-Identifier: Apache-2.0
# frozen_string_literal: true

# Sidekiq by URL, with default settings: the job for its workers, and a producer. See runner/one_shard.py.
require 'sidekiq'

# Notes its number in a file.
class Record
  include Sidekiq::Job

  def perform(number)
    File.write(ENV.fetch('DONE'), "#{number}\n", mode: 'a')
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  0.step do |number|
    begin
      Record.set(queue: number.odd? ? 'later' : 'now').perform_async(number)
      puts "accepted #{number}"
    rescue StandardError => e
      puts "error #{e.inspect}"
    end
    sleep 0.01
  end
end
