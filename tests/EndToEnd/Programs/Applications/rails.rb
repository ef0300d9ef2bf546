# Rails with the session cache that docs/connect/frameworks.md shows. With SETUP=usual, it has Rails' own.
ENV["RAILS_ENV"] = "production"
require "logger"
require "rails"
require "action_controller/railtie"
require "rack/handler/webrick"

class SessionCache < ActiveSupport::Cache::RedisCacheStore
  private def failsafe(*, **) = yield # an error is not a missing session
end

class Site < Rails::Application
  TIMEOUTS = { connect_timeout: 600, read_timeout: 600, write_timeout: 600 } # a slow machine fails no page

  config.eager_load = false
  config.secret_key_base = "only for tests"
  config.logger = Logger.new($stderr)
  config.cache_store = :null_store

  cache = ENV["SETUP"] == "usual" ? ActiveSupport::Cache::RedisCacheStore : SessionCache
  config.session_store :cache_store, cache: cache.new(url: ENV["STORE_URL"] || "redis://#{ENV.fetch("STORE")}", **TIMEOUTS), expire_after: 14.days

  routes.append { match "/(:button)", to: "pages#show", via: :all }
end

class PagesController < ActionController::Base
  def show
    case params[:button]
    when "login"
      reset_session
      session.update(user: params[:user], items: 0)
    when "add" then session[:items] += 1
    when "logout" then reset_session
    end

    render plain: session[:user] ? "Hello, #{session[:user]}. Items in your cart: #{session[:items]}." : "Log in"
  end
end

host, port = ARGV.fetch(0).split(":")
Rack::Handler::WEBrick.run(Site.initialize!, Host: host, Port: port)
